"""Judges of logins and rights, for a node like that of tests/system/security/node.py.

Its users are admin (a super user), alice and bob. Its listeners have consecutive ports from `base`:
plain, controller, SASL, TLS, SASL with TLS, client certificates, signed tokens, sessions of 5 s.
Each `compare` returns the number of cases and the differences; each `record` writes a recording.
"""
