"""The tables of planted.py. Each has MUTANTS, a dictionary from a name to the fields of a Mutant."""
import collections

# `original` occurs exactly once in `file`.
# Only the tables `rooms`, `servers`, `detectors` and `simulator` have further fields.
Mutant = collections.namedtuple("Mutant", "file original planted room kind", defaults=["", ""])
