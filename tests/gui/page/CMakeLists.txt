glasslog_test(player_test LABEL gui SIMULATES FOLDERS . DEPENDS gui_page gui_window nlohmann_json::nlohmann_json)

# page_test(NAME SCRIPT LABEL BROWSER). These need what `./run page --test` builds and installs.
function(page_test name script label browser)
    add_test(NAME ${name} COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/${script})
    set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 1800
        ENVIRONMENT "NODE_PATH=${PROJECT_SOURCE_DIR}/build/page-tests/node_modules;GLASSLOG_BROWSER=${browser}")
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT GLASSLOG_BINARY=${PROJECT_BINARY_DIR}/bin/glasslog)
endfunction()
page_test(page_hashes hashes_test.js page none)
page_test(page_chromium page_test.js page chromium)
page_test(page_screens screens_test.js page chromium)
page_test(page_documents documents_test.js page chromium)
page_test(page_screens_firefox screens_test.js page-long firefox)
page_test(page_firefox page_test.js page-long firefox)
page_test(page_class class_test.js page-long chromium)
