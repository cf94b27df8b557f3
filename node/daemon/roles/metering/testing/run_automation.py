"""Runs an automation's actions with Jinja2, and prints the actions that each scenario calls.

Reads a JSON list of {actions, entities, trigger}. Home Assistant's functions are stand-ins.
"""

import ast
import json
import sys
from collections.abc import Iterator
from functools import cache
from typing import Any

from jinja2 import StrictUndefined
from jinja2.sandbox import ImmutableSandboxedEnvironment

Scope = dict[str, Any]
compile_template = cache(ImmutableSandboxedEnvironment(undefined=StrictUndefined).from_string)


def render(value: Any, scope: Scope) -> Any:
    """Like Home Assistant, strips the result and reads it as a literal where it is one."""
    if isinstance(value, dict):
        return {key: render(item, scope) for key, item in value.items()}
    if not isinstance(value, str):
        return value

    text = compile_template(value).render(scope).strip()
    try:
        return ast.literal_eval(text)
    except (ValueError, SyntaxError):
        return text


def run_actions(actions: list[Scope], scope: Scope) -> Iterator[Scope]:
    for action in actions:
        if "variables" in action:
            for name, value in action["variables"].items():
                scope = {**scope, name: render(value, scope)}
        elif "repeat" in action:
            for item in action["repeat"]["for_each"]:
                inner = {**scope, "repeat": {"item": render(item, scope)}}
                yield from run_actions(action["repeat"]["sequence"], inner)
        elif "if" not in action:
            yield render(action, scope)
        elif render(action["if"], scope) is True:
            yield from run_actions(action["then"], scope)


def run_scenario(actions: list[Scope], entities: Scope, trigger: Scope) -> list[Scope]:
    def read_state(entity: str) -> str:
        return str(entities.get(entity, {}).get("state", "unknown"))

    scope = {
        "trigger": trigger,
        "states": read_state,
        "state_attr": lambda entity, name: entities.get(entity, {}).get(name),
        "has_value": lambda entity: read_state(entity) not in ("unknown", "unavailable"),
    }
    return list(run_actions(actions, scope))


json.dump([run_scenario(**scenario) for scenario in json.load(sys.stdin)], sys.stdout)
