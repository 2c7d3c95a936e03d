glasslog_test(lab_test LABEL fast SOURCES laboratory_test.cpp DEPENDS sim_lab rapidcheck)
