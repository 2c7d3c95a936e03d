# The page as WebAssembly. It may have 5 MB, so code that takes little of a lesson's time is optimized for size.
# The stage and the screens are laid out in each frame, and are optimized for speed.
foreach(library core_config core_zookeeper core_zookeeper_mode core_metadata core_replication core_coordinator core_broker
        core_client sim_faults sim_specification sim_mistakes sim_language sim_history sim_properties sim_workloads
        sim_cluster sim_checkers sim_run gui_model gui_session)
    target_compile_options(${library} PRIVATE -Oz)
endforeach()

# A reactor is a module without main(). The stack is at the lowest addresses, so that an overflow is a trap.
# -O0: without wasm-opt, which clang calls if it is installed. It takes a minute, and saves only 4 % after compression.
set(reactor -mexec-model=reactor -O0 -Wl,--strip-all -Wl,--compress-relocations -Wl,--stack-first -Wl,--export=malloc)

add_executable(page module.cpp screens_module.cpp)
target_link_libraries(page PRIVATE gui_page glasslog_warnings)
target_link_options(page PRIVATE ${reactor} -Wl,--export=free -Wl,-z,stack-size=1048576 -Wl,--max-memory=402653184)

# Only zstd's decoder. The page would be 0.9 MB larger with gzip, which is all that every browser can decompress.
file(CONFIGURE OUTPUT empty.cpp CONTENT "")
find_library(zstd_library zstd REQUIRED)
add_executable(unpack ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
target_link_libraries(unpack PRIVATE ${zstd_library})
target_link_options(unpack PRIVATE ${reactor} -Wl,--export=ZSTD_decompress)
set_target_properties(page unpack PROPERTIES SUFFIX .wasm)

file(GLOB_RECURSE web CONFIGURE_DEPENDS web/*)
set(bin ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_custom_command(OUTPUT page.wasm.zst COMMAND zstd -19 --long=23 -q -f $<TARGET_FILE:page> -o page.wasm.zst DEPENDS page)
add_custom_command(OUTPUT ${bin}/page.html
    COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/assemble.py $<TARGET_FILE:unpack> page.wasm.zst
        $<TARGET_FILE:page> ${bin}/page.html
    DEPENDS assemble.py unpack page.wasm.zst ${web} ${PROJECT_SOURCE_DIR}/gui/scene/drawing/advances.inc)
add_custom_target(page_template ALL DEPENDS ${bin}/page.html)

# The program that tests/system/simulator/test_determinism.py expects in each build.
file(MAKE_DIRECTORY ${bin})
file(CREATE_LINK ../../../tests/gui/page/determinism_test.js ${bin}/determinism_test SYMBOLIC)
