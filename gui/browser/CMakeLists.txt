glasslog_library(glasslog_browser
    SOURCES acls_page.cpp brokers_page.cpp cluster_browser.cpp groups_page.cpp messages_page.cpp send_page.cpp topics_page.cpp
        settings_panel.cpp formats.cpp page.cpp scan.cpp table.cpp worker.cpp
    HEADERS cluster_browser.hpp formats.hpp page.hpp pages.hpp scan.hpp settings_panel.hpp table.hpp worker.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_client glasslog_os
    EXTERNAL Qt6::Widgets)
target_compile_definitions(glasslog_browser PUBLIC QT_NO_EMIT)  # core has functions named `emit`
