"""Tests the switches of tests/planted/yardstick.py on a small program."""
import subprocess
import sys

import pytest

from harness.place import ROOT

sys.path.append(str(ROOT / "tests" / "planted"))

from switches import Switch, number_of, switch_for, with_switches  # noqa: E402

pytestmark = pytest.mark.quick

SOURCE = b"""
int main(int count, char**) {
    int code = 1;
    if (count < 5) code += 2;
    if (count == 9) code += 4;
    return code;
}
"""


def condition(name, original, planted):
    start = SOURCE.index(original)
    return Switch(name, start, start + len(original), planted, is_condition=True)


def test_each_switch_plants_only_its_own_mutant_and_notes_how_far_it_came(tmp_path):
    switches = [switch_for("statement", SOURCE, SOURCE.replace(b"+= 2", b"+= 8")),
                switch_for("dead", SOURCE, SOURCE.replace(b"+= 4", b"+= 0")),
                condition("negated", b"count < 5", b"count >= 5"),
                condition("boundary", b"count < 5", b"count <= 5")]
    (tmp_path / "a.cpp").write_bytes(with_switches(SOURCE, switches))
    subprocess.run(["clang++-19", "-std=c++20", "-I", ROOT, "a.cpp"], cwd=tmp_path, check=True)
    notes = tmp_path / "notes"
    notes.touch()

    def code(**environment):
        return subprocess.run([tmp_path / "a.out"], env=environment, check=False).returncode

    assert code(MUTANT_NOTES=notes) == 3
    assert [code(MUTANT=str(number_of(one.name))) for one in switches] == [9, 3, 1, 3]
    assert set(notes.read_text().splitlines()) == {
        f"{number_of('statement')} infected", f"{number_of('negated')} infected", f"{number_of('boundary')} reached"}
