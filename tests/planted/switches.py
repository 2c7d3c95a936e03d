"""Puts many mutants into one source file, each behind a switch of switch.hpp."""
import dataclasses
import hashlib
import os
from collections.abc import Iterable, Iterator

import tree_sitter
import tree_sitter_cpp
from tree_sitter import Node

HEADER = "tests/planted/switch.hpp"
PARSER = tree_sitter.Parser(tree_sitter.Language(tree_sitter_cpp.language()))
# An `if` can stand in the place of these, because they declare nothing for the statements that follow.
STATEMENTS = {"expression_statement", "return_statement", "if_statement", "for_statement", "for_range_loop",
              "while_statement", "compound_statement"}


def number_of(name: str) -> int:
    """Returns a random number below 2^56, which is always the same for a name."""
    return int.from_bytes(hashlib.sha256(name.encode()).digest()[:7])


@dataclasses.dataclass(frozen=True)
class Switch:
    """Replaces the bytes from `start` to `end`. Both versions of a condition are evaluated in every run."""
    name: str
    start: int
    end: int
    planted: bytes
    is_condition: bool

    def around(self, original: bytes) -> bytes:
        if self.is_condition:
            return b"::mutant::choose<%d>(bool(%s), bool(%s))" % (number_of(self.name), original, self.planted)
        return b"{ if (::mutant::is_on<%d>()) { %s } else { %s } }" % (number_of(self.name), self.planted, original)


def ancestors(node: Node | None) -> Iterator[Node]:
    while node is not None:
        yield node
        node = node.parent


def switch_for(name: str, source: bytes, changed: bytes) -> Switch | None:
    """Returns the switch around the smallest statement that has the whole difference, if there is one."""
    start = len(os.path.commonprefix([source, changed]))
    end = len(source) - len(os.path.commonprefix([source[start:][::-1], changed[start:][::-1]]))
    for node in ancestors(PARSER.parse(source).root_node.descendant_for_byte_range(start, end)):
        planted = changed[node.start_byte:len(changed) - len(source) + node.end_byte]
        is_cases = node.parent is not None and node.parent.type == "switch_statement"
        is_whole = node.has_error or not PARSER.parse(b"void f() {%s}" % planted).root_node.has_error
        if node.type in STATEMENTS and is_whole and not is_cases:
            return Switch(name, node.start_byte, node.end_byte, planted, is_condition=False)
    return None


def with_switches(source: bytes, switches: Iterable[Switch]) -> bytes:
    waiting = sorted(switches, key=lambda one: (one.start, -one.end, one.name), reverse=True)

    # Two nodes of a syntax tree are either apart, or one is within the other.
    def render(start: int, end: int) -> bytes:
        text = b""
        while waiting and waiting[-1].start < end:
            switch = waiting.pop()
            text += source[start:switch.start] + switch.around(render(switch.start, switch.end))
            start = switch.end
        return text + source[start:end]
    return f'#include "{HEADER}"\n'.encode() + render(0, len(source))
