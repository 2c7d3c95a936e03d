# The libraries of core are listed in cmake/rows.txt. This file adds the libraries of others, and exceptions.
if(GLASSLOG_WASM)
    glasslog_row(core WITHOUT "manual|os|schema")
elseif(NOT GLASSLOG_SERDE)
    glasslog_row(core WITHOUT "schema/serde")
else()
    glasslog_row(core)
endif()

# --- base
target_link_libraries(core_base PUBLIC fmt::fmt)
set_source_files_properties(base/text/json.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
    COMPILE_DEFINITIONS "JSON_NO_IO;JSON_HAS_FILESYSTEM=0;JSON_HAS_EXPERIMENTAL_FILESYSTEM=0")
if(GLASSLOG_HOT_ONLY)
    target_sources(core_base PRIVATE ${PROJECT_SOURCE_DIR}/cmake/optimized_strings.cpp)
endif()
if(GLASSLOG_WASM)
    glasslog_drop_sources(core_base "/(crc32c|sha2|pattern)\\.cpp$")
    # nlohmann-json consists of headers, so those of the host serve. They come after the target's own.
    target_compile_options(core_base PRIVATE -idirafter /usr/include)
else()
    glasslog_drop_sources(core_base "_without_[a-z0-9]+\\.cpp$")
    find_library(ISAL isal REQUIRED)
    find_library(RE2 re2 REQUIRED)
    target_link_libraries(core_base PRIVATE ${ISAL} ${RE2} OpenSSL::Crypto nlohmann_json::nlohmann_json)
    # It is an object of its own, so that a test can replace it.
    set_source_files_properties(base/security/sha2.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()

# --- protocol
find_package(ZLIB REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
find_package(Snappy REQUIRED)
target_link_libraries(core_protocol PUBLIC ZLIB::ZLIB Snappy::snappy PkgConfig::LZ4 PkgConfig::ZSTD)
set_source_files_properties(protocol/batch/compression_libraries.cpp PROPERTIES COMPILE_DEFINITIONS ZLIB_CONST)

# The codecs of each API are generated from the lists of APIs: ListOffsetsRequest is declared in the file
# list_offsets.hpp that its list includes.
foreach(list protocol/api_list.hpp protocol/controller_api_list.hpp)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${list})
    file(READ ${list} text)
    string(REGEX MATCHALL "[A-Za-z]+Request[,>]" requests "${text}")
    foreach(request ${requests})
        string(REGEX REPLACE "Request[,>]$" "" api ${request})
        string(REGEX REPLACE "([a-z])([A-Z])" "\\1_\\2" file ${api})
        string(TOLOWER ${file} file)
        if(NOT text MATCHES "messages/(([a-z_]+/)?${file})\\.hpp")
            message(FATAL_ERROR "${list} names ${api}Request, but does not include ${file}.hpp")
        endif()
        set(file ${CMAKE_MATCH_1})
        configure_file(protocol/codec/message_codec.cpp.in messages/${file}.cpp @ONLY)
        target_sources(core_protocol PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/messages/${file}.cpp)
    endforeach()
endforeach()
set_target_properties(core_protocol PROPERTIES UNITY_BUILD_BATCH_SIZE 80)

# Only `wire decode` runs the codecs of the messages that are declared but not served, so they are hardly optimized.
set_source_files_properties(protocol/unserved_list.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
    COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:-Og>)

# --- config

# The list of all settings is generated from their declarations, so that no one can forget to extend it.
file(GLOB headers CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} config/settings/*.hpp)
foreach(header ${headers})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${header})
    cmake_path(GET header STEM subject)
    file(READ ${PROJECT_SOURCE_DIR}/${header} text)
    string(REGEX MATCHALL "\ninline constexpr [A-Za-z]*Setting<[^>]+>[ \n]+[a-z0-9_]+" constants "${text}")
    string(REGEX MATCHALL "\\.about =" sentences "${text}")
    list(LENGTH constants constant_count)
    list(LENGTH sentences sentence_count)
    if(NOT constant_count EQUAL sentence_count)
        message(FATAL_ERROR "${header} has ${constant_count} settings and ${sentence_count} sentences. Declare each "
            "setting as `inline constexpr Setting<T> name{…, .about = …}`, or the catalogue will not have it.")
    endif()
    list(TRANSFORM constants REPLACE ".*[ \n]" "")
    string(APPEND setting_includes "#include \"${header}\"\n")
    foreach(constant ${constants})
        string(APPEND setting_definitions "        definition_of(settings::${constant}, settings::${subject}_title),\n")
    endforeach()
endforeach()
configure_file(config/declarations.cpp.in config/declarations.cpp @ONLY)
target_sources(core_config PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/config/declarations.cpp)

# --- the machines and the broker

# It calls Controller::decide for every request. A specialization must not follow its use in one object, and
# declaring them all would make every API of the controller touch one more file.
set_source_files_properties(metadata/controller/controller.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# g++ 12 at -O2 wrongly reports an uninitialized value when an empty std::optional is moved.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set_source_files_properties(protocol/metadata_record.cpp PROPERTIES COMPILE_OPTIONS -Wno-maybe-uninitialized)
    target_compile_options(core_coordinator PRIVATE -Wno-maybe-uninitialized)
endif()

# Most work happens in the broker. In small objects that are compiled like the tests, its tests run within a minute
# after a change. Optimizing the handlers would take twice that long.
if(GLASSLOG_HOT_ONLY)
    target_compile_options(core_broker PRIVATE -O0)
    set_target_properties(core_broker PROPERTIES UNITY_BUILD_BATCH_SIZE 20)
endif()

if(GLASSLOG_WASM)
    return()
endif()

# --- os
find_library(MICROHTTPD microhttpd REQUIRED)
find_library(GSASL gsasl REQUIRED)
find_library(CJOSE cjose REQUIRED)
find_library(JANSSON jansson REQUIRED)
find_library(CURL curl REQUIRED)
target_link_libraries(core_os PUBLIC Boost::boost Threads::Threads)
target_link_libraries(core_os_http PUBLIC ${MICROHTTPD})
target_link_libraries(core_os_security PUBLIC OpenSSL::SSL ${GSASL} ${CJOSE} ${JANSSON})
target_link_libraries(core_os_store PUBLIC OpenSSL::Crypto ${CURL} ${JANSSON})
# A few hundred small messages a second need no optimized templates.
glasslog_cold(core_os_http)

# --- schema. Only glasslog-serde links the libraries of the three formats (decision 0020).
if(GLASSLOG_SERDE)
    find_library(AVRO avro REQUIRED)
    find_library(PROTOBUF protobuf REQUIRED)
    find_path(VALIJSON valijson/validator.hpp REQUIRED)
    target_link_libraries(core_schema_serde PUBLIC nlohmann_json::nlohmann_json ${AVRO} ${PROTOBUF} ${CURL})
    target_include_directories(core_schema_serde SYSTEM PRIVATE ${VALIJSON})
    glasslog_program(glasslog-serde schema/serde/main.cpp core_schema_serde)
    # Most of the time is spent in pipes and in the libraries.
    glasslog_cold(core_schema_serde glasslog-serde)
endif()
