"""The command `glasslog` of the wheel, which carries the program beside this file."""
import os
import sys
from pathlib import Path

PATH = Path(__file__).parent / "bin" / "glasslog"


def main():
    os.execv(PATH, ["glasslog", *sys.argv[1:]])
