glasslog_library(glasslog_schema
    SOURCES frame.cpp pipe.cpp registry.cpp
    HEADERS frame.hpp pipe.hpp registry.hpp schema_error.hpp
    DEPENDS glasslog_base glasslog_os)

if(NOT GLASSLOG_SERDE)
    return()
endif()
# Only this program links the libraries of the three formats, and HTTP: docs/decisions/0020.
find_library(AVRO avro REQUIRED)
find_library(PROTOBUF protobuf REQUIRED)
find_library(CURL curl REQUIRED)
find_path(VALIJSON valijson/validator.hpp REQUIRED)
glasslog_library(glasslog_serde
    SOURCES serde/avro.cpp serde/codec.cpp serde/json_schema.cpp serde/protobuf.cpp serde/rest_client.cpp
    HEADERS serde/codec.hpp serde/common_types.hpp serde/rest_client.hpp
    DEPENDS glasslog_schema
    EXTERNAL nlohmann_json::nlohmann_json ${AVRO} ${PROTOBUF} ${CURL})
target_include_directories(glasslog_serde SYSTEM PRIVATE ${VALIJSON})
add_executable(glasslog-serde serde/main.cpp)
target_link_libraries(glasslog-serde PRIVATE glasslog_serde glasslog_warnings)
# Most of the time is spent in pipes and in the libraries; optimized templates would only slow the build.
target_compile_options(glasslog_serde PRIVATE ${GLASSLOG_COLD_FLAGS})
target_compile_options(glasslog-serde PRIVATE ${GLASSLOG_COLD_FLAGS})
