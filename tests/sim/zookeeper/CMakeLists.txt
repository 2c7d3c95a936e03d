glasslog_test(ensemble_world_test LABEL fast
    SOURCES ensemble_checks_test.cpp ensemble_exhibits_test.cpp ensemble_runs_test.cpp
    DEPENDS glasslog_ensemble_world)
