"""screen_reader.py GLASSLOG-GUI: uses the window as a screen reader does, over AT-SPI.

It is a program of its own, because only the system's Python has pyatspi.
"""
import subprocess
import sys
import time

import pyatspi
from gi.repository import GLib

SECONDS_MAX = 60


def wait_for(what, find):
    deadline = time.monotonic() + SECONDS_MAX
    while time.monotonic() < deadline:
        if found := find():
            return found
        time.sleep(0.1)
    sys.exit(f"not found within {SECONDS_MAX} s: {what}")


def descendants(node):
    for child in node:
        if child is not None:
            yield child
            yield from descendants(child)


def use_window(program):
    def named(name, role):
        def find():
            try:
                desktop = pyatspi.Registry.getDesktop(0)
                desktop.clearCache()
                return [node for node in descendants(desktop)
                        if node.name == name and node.getRole() == role]
            except GLib.Error:  # the object has just disappeared
                return None
        return wait_for(f"'{name}'", find)[0]

    def press(node):
        node.queryAction().doAction(0)

    lesson = [program, "--lesson", "leader-crash"]
    window = subprocess.Popen([*lesson, "--layout", "teach", "--stop", "1", "--lang", "en"])
    try:
        broker = named("broker b1", pyatspi.ROLE_LIST_ITEM)
        assert "state: running" in broker.description, broker.description
        assert broker.getState().contains(pyatspi.STATE_FOCUSABLE)
        press(broker)
        press(wait_for("an enabled crash", lambda: [
            item for item in [named("Crash", pyatspi.ROLE_MENU_ITEM)]
            if item.getState().contains(pyatspi.STATE_ENABLED)])[0])
        wait_for("a crashed broker",
                 lambda: "crashed" in named("broker b1", pyatspi.ROLE_LIST_ITEM).description)
        press(named("Português", pyatspi.ROLE_MENU_ITEM))
        press(named("Sair", pyatspi.ROLE_MENU_ITEM))
        press(named("Descartar", pyatspi.ROLE_PUSH_BUTTON))
        assert window.wait(SECONDS_MAX) == 0
        window = subprocess.Popen([*lesson, "--layout", "teach"])
        named("Começar (Espaço)", pyatspi.ROLE_PUSH_BUTTON)
        window.kill()
        window.wait()
        window = subprocess.Popen([program, "--lang", "en"])
        press(named("Build your own cluster", pyatspi.ROLE_PUSH_BUTTON))
        press(named("Undo", pyatspi.ROLE_PUSH_BUTTON))
        named("There is nothing to undo.", pyatspi.ROLE_NOTIFICATION)
        press(wait_for("an enabled Add a broker", lambda: [
            item for item in [named("Add a broker", pyatspi.ROLE_PUSH_BUTTON)]
            if item.getState().contains(pyatspi.STATE_ENABLED)])[0])
        wait_for("a running broker", lambda: named("Power of Broker 2", pyatspi.ROLE_CHECK_BOX)
                 .getState().contains(pyatspi.STATE_CHECKED))
    finally:
        window.kill()
    print("a screen reader can crash a broker and add one; the language is remembered")


use_window(sys.argv[1])
