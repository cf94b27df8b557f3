"""Runs an automation's actions with Jinja2, and prints the actions that each scenario calls.

Reads a JSON list of {actions, entities, trigger}. Home Assistant's functions are stand-ins. With `continues`, a
scenario's entities are changes to what the previous one left. An entity's `age` is the seconds since it changed,
`fails` makes a write to it raise an error, and with `lags` it keeps showing its old value.
"""

import ast
import json
import re
import sys
from datetime import datetime, timedelta
from functools import cache
from typing import Any

from jinja2 import StrictUndefined
from jinja2.filters import do_round
from jinja2.sandbox import ImmutableSandboxedEnvironment

Scope = dict[str, Any]
NOW = datetime.now()


def to_float(value: Any, *default: Any) -> Any:
    """Unlike Jinja2's filter, Home Assistant's fails without a default."""
    try:
        return float(value)
    except (TypeError, ValueError):
        if not default:
            raise
        return default[0]


def to_rounded(value: Any, precision: int = 0, method: Any = "common") -> float:
    """Unlike Jinja2's filter, Home Assistant's gives an integer at precision 0, and otherwise always a float."""
    rounded = do_round(float(value), precision, method)
    return rounded if precision else int(rounded)


environment = ImmutableSandboxedEnvironment(undefined=StrictUndefined)
environment.filters["float"] = to_float
environment.filters["int"] = lambda value, *default: int(to_float(value, *default))
environment.filters["round"] = to_rounded
compile_template = cache(environment.from_string)


class WriteError(Exception):
    """An integration's own error, which `continue_on_error` does not catch."""


class States:
    def __init__(self, entities: Scope) -> None:
        self.entities = entities

    def __call__(self, entity: str) -> str:
        return str(self.entities.get(entity, {}).get("state", "unknown"))

    def __getitem__(self, entity: str) -> Scope | None:
        if entity not in self.entities:
            return None
        return {"last_changed": NOW - timedelta(seconds=self.entities[entity].get("age", 3600))}


def render(value: Any, scope: Scope) -> Any:
    """Like Home Assistant, strips the result and reads it as a literal, unless that is quoted or has an exponent."""
    if isinstance(value, dict):
        return {key: render(item, scope) for key, item in value.items()}
    if not isinstance(value, str):
        return value

    text = compile_template(value).render(scope).strip()
    try:
        literal = ast.literal_eval(text)
    except (ValueError, SyntaxError):
        return text

    is_odd_number = type(literal) in (int, float) and not re.fullmatch(r"[+-]?[0-9.]+", text)
    return text if isinstance(literal, str) or is_odd_number else literal


def apply_call(call: Scope, entities: Scope) -> None:
    entity = entities.get(call.get("target", {}).get("entity_id"))
    if entity is None or entity.get("lags"):
        return
    if entity.get("fails"):
        raise WriteError

    # A number shows a float, and refuses one outside its range.
    value = call["data"]["value"]
    if call["action"] == "number.set_value":
        value = float(value)
        if not entity.get("min", value) <= value <= entity.get("max", value):
            raise WriteError
    entity["state"] = value


def run_branch(actions: list[Scope], scope: Scope, calls: list[Scope]) -> bool:
    """Returns whether the actions ran to their end."""
    for action in actions:
        if "variables" in action:
            for name, value in action["variables"].items():
                scope = {**scope, name: render(value, scope)}
        elif "parallel" in action:
            results = [run_branch([branch], scope, calls) for branch in action["parallel"]]
            if not all(results):
                return False
        elif "if" in action:
            if render(action["if"], scope) is True and not run_branch(action["then"], scope, calls):
                return False
        else:
            calls.append(render(action, scope))
            try:
                apply_call(calls[-1], scope["states"].entities)
            except WriteError:
                return False
    return True


def run_scenario(actions: list[Scope], entities: Scope, trigger: Scope) -> list[Scope]:
    states = States(entities)
    scope = {
        "trigger": trigger,
        "now": lambda: NOW,
        "states": states,
        "state_attr": lambda entity, name: entities.get(entity, {}).get(name),
        "has_value": lambda entity: states(entity) not in ("unknown", "unavailable"),
    }

    calls: list[Scope] = []
    run_branch(actions, scope, calls)
    return calls


def run_scenarios(scenarios: list[Scope]) -> list[list[Scope]]:
    results = []
    entities: Scope = {}
    for scenario in scenarios:
        if not scenario.get("continues"):
            entities = {}
        for name, change in scenario["entities"].items():
            entities[name] = {**entities.get(name, {}), **change}
        results.append(run_scenario(scenario["actions"], entities, scenario["trigger"]))
    return results


json.dump(run_scenarios(json.load(sys.stdin)), sys.stdout)
