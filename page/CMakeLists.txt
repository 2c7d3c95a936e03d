# Native builds have this library for its tests.
glasslog_library(glasslog_page
    SOURCES drawing.cpp panes.cpp player.cpp state.cpp
    HEADERS drawing.hpp json.hpp panes.hpp player.hpp state.hpp
    DEPENDS glasslog_scene)
if(NOT GLASSLOG_WASM)
    return()
endif()

# The page may have 3 MB. Code that takes little of a lesson's time is optimized for size.
foreach(library zookeeper zookeeper_client zookeeper_server zookeeper_kafka ensemble_checks scenario_ensemble scenario jepsen
        metadata metadata_driver coordinator coordinator_driver transaction share share_driver broker broker_access client
        replication_driver)
    target_compile_options(glasslog_${library} PRIVATE -Oz)
endforeach()

# A reactor is a module without main(). The stack is at the lowest addresses, so that an overflow is a trap.
# -O0: without wasm-opt, which clang calls if it is installed. It takes a minute, and saves only 4 % after compression.
set(reactor -mexec-model=reactor -O0 -Wl,--strip-all -Wl,--compress-relocations -Wl,--stack-first -Wl,--export=malloc)

add_executable(page module.cpp)
target_link_libraries(page PRIVATE glasslog_page glasslog_scenario glasslog_warnings)
target_link_options(page PRIVATE ${reactor} -Wl,--export=free -Wl,-z,stack-size=1048576 -Wl,--max-memory=402653184)

# Only zstd's decoder. The page would be 0.9 MB larger with gzip, which is all that every browser can decompress.
file(CONFIGURE OUTPUT empty.cpp CONTENT "")
add_executable(unpack ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
target_link_libraries(unpack PRIVATE ${GLASSLOG_ZSTD})
target_link_options(unpack PRIVATE ${reactor} -Wl,--export=ZSTD_decompress)
set_target_properties(page unpack PROPERTIES SUFFIX .wasm)

set(web card.js classroom.js dialogs.js dom.js editor.js index.html library.js main.js module.js page.js painter.js
    sandbox.js sandbox.scenario search.js share.js stage.js style.css worker.js workers.js)
list(TRANSFORM web PREPEND web/)
set(bin ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_custom_command(OUTPUT page.wasm.zst COMMAND zstd -19 --long=23 -q -f $<TARGET_FILE:page> -o page.wasm.zst DEPENDS page)
add_custom_command(OUTPUT ${bin}/page.html
    COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/assemble.py $<TARGET_FILE:unpack> page.wasm.zst
        $<TARGET_FILE:page> ${bin}/page.html
    DEPENDS assemble.py unpack page.wasm.zst ${web} ${PROJECT_SOURCE_DIR}/gui/scene/drawing/letters_table.cpp)
add_custom_target(page_template ALL DEPENDS ${bin}/page.html)

# The program that tests/system/simulator/test_determinism.py expects in each build.
file(MAKE_DIRECTORY ${bin})
file(CREATE_LINK ../../../tests/page/determinism_test.js ${bin}/determinism_test SYMBOLIC)
