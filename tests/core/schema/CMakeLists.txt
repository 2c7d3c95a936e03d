if(GLASSLOG_SERDE)
    glasslog_test(schema_test LABEL fast SOURCES frame_test.cpp serde/codec_test.cpp DEPENDS core_schema_serde)
    target_compile_options(schema_test PRIVATE ${GLASSLOG_COLD_FLAGS})
endif()
