glasslog_library(glasslog_runtime
    SOURCES transport.cpp
    HEADERS clock.hpp disk.hpp executor.hpp gate.hpp mailbox.hpp object_store.hpp random.hpp runtime.hpp trace.hpp
        transport.hpp
    DEPENDS glasslog_base)
