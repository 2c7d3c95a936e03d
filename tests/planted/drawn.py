"""Draws mechanical mutants from the machines and drivers of core.

The hash of a mutant's name decides whether it is drawn, and whether it is kept aside. So nobody chooses
them, a mutant stays while its line stays, and new code gets its share.
"""
import collections
import re
from collections.abc import Iterator
from pathlib import Path

from switches import PARSER, Switch, ancestors, number_of
from tree_sitter import Node

FOLDERS = ("log", "storage", "raft/machine", "raft/driver", "replication", "metadata/controller", "metadata/driver",
           "coordinator", "zookeeper/member", "zookeeper/server", "zookeeper/tree", "zookeeper_mode", "broker/cluster")
# These check or describe the state, and decide nothing.
OBSERVING_FILES = re.compile(r"invariants|trace|dump|describe")
OBSERVING_CALLS = re.compile(rb"CHECK|UNREACHABLE|static_assert|"
                             rb"[\w.()>:-]*(emit|log_line|trace|observer|metrics|reserve)")
ONE_IN = 88
OFF_BY_ONE = {"<": b"<=", "<=": b"<", ">": b">=", ">=": b">"}
EXITS = {"return_statement", "continue_statement", "break_statement"}


def text_of(node: Node | None) -> bytes:
    return b"" if node is None else node.text or b""


def descendants(node: Node) -> Iterator[Node]:
    yield node
    if not (node.type in ("call_expression", "expression_statement") and OBSERVING_CALLS.match(text_of(node))):
        for child in node.named_children:
            yield from descendants(child)


def guard_of(node: Node) -> Node | None:
    """Returns the condition of an `if` that only leaves its function or loop."""
    clause, body = node.child_by_field_name("condition"), node.child_by_field_name("consequence")
    if node.type != "if_statement" or clause is None or body is None or text_of(node).startswith(b"if constexpr"):
        return None
    last = body.named_children[-1] if body.type == "compound_statement" and body.named_children else body
    condition = clause.child_by_field_name("value")
    return condition if last.type in EXITS and condition is not None and condition.type != "declaration" else None


def mutations(node: Node) -> Iterator[tuple[str, Node, bytes]]:
    """Yields what is done, the node, and the new condition. For a statement that is dropped, that is empty."""
    if guard := guard_of(node):
        yield "without the guard", guard, b"false"
    operator = text_of(node.child_by_field_name("operator")).decode()
    left, right = node.child_by_field_name("left"), node.child_by_field_name("right")
    if node.type == "binary_expression" and operator in OFF_BY_ONE and not re.search(rb"\+\+|--", text_of(node)):
        yield "off by one in", node, b" ".join((text_of(left), OFF_BY_ONE[operator], text_of(right)))
    if node.type == "binary_expression" and operator in ("&&", "||"):
        for part in (left, right):
            if part is not None and text_of(part.child_by_field_name("operator")).decode() != operator:
                yield "without the part", part, b"true" if operator == "&&" else b"false"
    if node.type == "expression_statement" and node.named_children and not OBSERVING_CALLS.match(text_of(node)):
        yield "without the step", node, b""


def function_of(node: Node) -> str | None:
    for outer in ancestors(node):
        if outer.type == "function_definition" and not outer.has_error:
            return re.split(r"[\s&*]+", text_of(outer.child_by_field_name("declarator")).decode().partition("(")[0])[-1]
    return None


def candidates(file: str, source: bytes) -> Iterator[Switch]:
    counts: collections.Counter[str] = collections.Counter()
    for node in descendants(PARSER.parse(source).root_node):
        for what, place, planted in mutations(node):
            if function := function_of(place):
                name = f"{file}, {function}: {what} `{' '.join(text_of(place).decode().split())}`"
                counts[name] += 1
                name += f" ({counts[name]})" if counts[name] > 1 else ""
                yield Switch(name, place.start_byte, place.end_byte, planted, is_condition=bool(planted))


def drawn(root: Path) -> Iterator[tuple[str, Switch]]:
    """Yields each mutant with the path of its file below `root`."""
    for folder in FOLDERS:
        for path in sorted((root / "core" / folder).rglob("*.cpp")):
            file = path.relative_to(root).as_posix()
            if not OBSERVING_FILES.search(path.name):
                yield from ((file, one) for one in candidates(file, path.read_bytes())
                            if number_of(one.name) % ONE_IN == 0)


def is_kept_aside(name: str) -> bool:
    return number_of(name) // ONE_IN % 2 == 1
