glasslog_test(config_test LABEL fast SOURCES catalogue_test.cpp DEPENDS core_config nlohmann_json::nlohmann_json)
