"""SSZ containers and unions."""
from __future__ import annotations

from operator import attrgetter
from typing import Any

from .ssz import OFFSET, Malformed, Type, merkleize, mix_in, split_offsets


class Value:
    """A value of a container: its fields by name, never changed once made."""

    __slots__ = ("_root",)
    _fields: tuple[str, ...] = ()

    def __init__(self, *values: Any) -> None:
        for name, value in zip(self._fields, values, strict=True):
            setattr(self, name, value)
        self._root: bytes | None = None

    def replace(self, **changes: Any) -> "Value":
        """The same value with other fields."""
        made = type(self)(*(changes.pop(name) if name in changes else getattr(self, name) for name in self._fields))
        if changes:
            raise AttributeError(f"no field {', '.join(changes)}")
        return made

    def __eq__(self, other: object) -> bool:
        return type(self) is type(other) and all(
            getattr(self, name) == getattr(other, name) for name in self._fields
        )

    def __deepcopy__(self, memo: dict) -> "Value":
        return self

    __hash__ = None

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(f'{name}={getattr(self, name)!r}' for name in self._fields)})"


class Container(Type):
    """Named fields in their order; calling it makes a value, missing fields being at their defaults."""

    def __init__(self, name: str, /, **types: Type) -> None:
        self.name = name
        self.types = types
        self.value = type(name, (Value,), {"__slots__": tuple(types), "_fields": tuple(types)})
        sizes = [field.size for field in types.values()]
        self.size = None if None in sizes else sum(sizes)
        self.head = sum(OFFSET if size is None else size for size in sizes)
        getter = attrgetter(*types)
        self.parts = getter if len(types) > 1 else lambda value: (getter(value),)

    def __call__(self, **given: Any) -> Value:
        made = self.value(*(given.pop(name) if name in given else of.default() for name, of in self.types.items()))
        if given:
            raise AttributeError(f"{self.name} has no field {', '.join(given)}")
        return made

    def encode(self, value: Value) -> bytes:
        head, tail, at = [], [], self.head
        for of, part in zip(self.types.values(), self.parts(value)):
            encoded = of.encode(part)
            if of.size is None:
                head.append(at.to_bytes(OFFSET, "little"))
                tail.append(encoded)
                at += len(encoded)
            else:
                head.append(encoded)
        return b"".join(head + tail)

    def decode_part(self, data: bytes) -> Value:
        if len(data) < self.head or (self.size is not None and len(data) != self.size):
            raise Malformed(f"{len(data)} bytes for {self.name}")
        pieces: dict[str, bytes] = {}
        names, starts, at = [], [], 0
        for name, of in self.types.items():
            end = at + (OFFSET if of.size is None else of.size)
            if of.size is None:
                names.append(name)
                starts.append(int.from_bytes(data[at:end], "little"))
            else:
                pieces[name] = data[at:end]
            at = end
        if starts and starts[0] != self.head:
            raise Malformed(f"the first offset of {self.name} is not {self.head}")
        pieces.update(zip(names, split_offsets(data, starts)))
        return self.value(*(of.decode_part(pieces[name]) for name, of in self.types.items()))

    def roots(self, value: Value) -> list[bytes]:
        """Roots of the fields, in their order."""
        return [of.root(part) for of, part in zip(self.types.values(), self.parts(value))]

    def root(self, value: Value) -> bytes:
        if value._root is None:
            value._root = merkleize(self.roots(value), len(self.types))
        return value._root

    def default(self) -> Value:
        return self()

    def from_json(self, given: Any) -> Value:
        return self.value(*(of.from_json(given[name]) for name, of in self.types.items()))


class Union(Type):
    """One of several types; a value is the pair of selector and value."""

    def __init__(self, *types: Type) -> None:
        self.types = types

    def encode(self, value: tuple[int, Any]) -> bytes:
        selector, inner = value
        return bytes([selector]) + self.types[selector].encode(inner)

    def decode_part(self, data: bytes) -> tuple[int, Any]:
        if not data or data[0] >= len(self.types):
            raise Malformed("a union with no such kind")
        return data[0], self.types[data[0]].decode_part(data[1:])

    def root(self, value: tuple[int, Any]) -> bytes:
        selector, inner = value
        return mix_in(self.types[selector].root(inner), selector)

    def default(self) -> tuple[int, Any]:
        return 0, self.types[0].default()

    def from_json(self, given: Any) -> tuple[int, Any]:
        selector = int(given["selector"])
        return selector, self.types[selector].from_json(given["value"])
