#!/bin/bash
# Tests the chart on the cluster that kubectl points at. It installs 110 nodes with a policy file, deletes two pods during
# the run, and requires that they return and that the Job passes every check and writes the report.
#
# Usage: run-on-cluster.sh OUT [HELM OPTION]...
#   run-on-cluster.sh ./report --set image.repository=registry.example.org/wattmesh
#
# It works in a new namespace, which it deletes after a success. The report is copied to OUT.
set -euo pipefail

if [[ $# -eq 0 || $1 == -* ]]; then
  sed -n '2,8s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
out=$1
shift
here=$(dirname "$0")
namespace=wattmesh-test-$(date +%s)
steps=4
limit_seconds=1800

kube() { kubectl --namespace "$namespace" "$@"; }
say() { echo "$(date -u +%T) $1"; }
fail() {
  echo "failed: $1" >&2
  echo "Inspect the namespace $namespace, then remove it: kubectl delete namespace $namespace" >&2
  exit 1
}

# Repeats a command until it succeeds.
await() {
  local what=$1 deadline=$((SECONDS + limit_seconds))
  shift
  say "waiting until $what"
  until "$@"; do
    ((SECONDS < deadline)) || fail "waited $limit_seconds s until $what"
    sleep 5
  done
}

pod_field() { kube get pod "$1" --ignore-not-found --output "jsonpath={$2}"; }
is_ready() { [[ $(pod_field "$1" '.status.conditions[?(@.type=="Ready")].status') == True ]]; }
has_returned() { [[ $(pod_field "$1" .metadata.uid) != "$2" ]] && is_ready "$1"; }
has_begun() {
  local step
  step=$(kube exec turin-miner-0 -- wattmesh status | awk '$1 == "step" { print $2 }')
  ((${step:--1} >= $1))
}
job_state() { kube get job --output 'jsonpath={.items[0].status.conditions[?(@.status=="True")].type}'; }
has_job_ended() { [[ $(job_state) =~ Complete|Failed ]]; }

delete_pod() {
  local uid
  uid=$(pod_field "$1" .metadata.uid)
  kube delete pod "$1"
  await "$1 has returned" has_returned "$1" "$uid"
  if has_job_ended; then fail "the Job ended before $1 returned"; fi
}

kubectl create namespace "$namespace"
kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
helm install turin "$here/wattmesh" --namespace "$namespace" \
  --set community.preset=turin-100,community.steps=$steps,community.startHour=11 \
  --set-file community.policyFile="$here/../../../docs/examples/policy-local-first.mjs" "$@"

await 'the first miner is ready' is_ready turin-miner-0
await 'the first step has begun' has_begun 0
delete_pod turin-prosumer-10
delete_pod turin-miner-3

await 'the Job has ended' has_job_ended
kube logs --tail=-1 --selector app.kubernetes.io/component=report
kube cp turin-results-0:report "$out"
[[ $(job_state) =~ Complete ]] || fail 'the Job did not pass'
for file in report.html summary.json prosumer_stats.csv blockchain_stats.csv kpis.csv; do
  [[ -s $out/$file ]] || fail "the Job wrote no $file"
done

kubectl delete namespace "$namespace"
say "passed; the report is $out/report.html"
