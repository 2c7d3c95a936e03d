def test_every_order_is_billed(glasslog):
    glasslog.test("python3 billing.py", "python3 till.py", check="python3 audit.py invoices", seeds=10)


def test_a_crash_before_the_commit_is_harmless(glasslog):
    glasslog.explore("pinned.scenario", seeds=3)
