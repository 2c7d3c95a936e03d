# Kafka's ZooKeeper mode: a broker's registration, its metadata, and the controller.
glasslog_library(glasslog_zookeeper_kafka
    SOURCES config_watch.cpp config_znodes.cpp coordination.cpp election.cpp first_contact.cpp metadata_cache.cpp
        session.cpp znodes.cpp
        controller/active_controller.cpp controller/broker_links.cpp controller/cluster_reader.cpp
        controller/fenced_writes.cpp controller/plan.cpp controller/watched_znodes.cpp
    HEADERS config_watch.hpp config_znodes.hpp coordination.hpp election.hpp first_contact.hpp metadata_cache.hpp
        options.hpp rules.hpp session.hpp znodes.hpp
        controller/active_controller.hpp controller/broker_links.hpp controller/cluster_reader.hpp
        controller/fenced_writes.hpp controller/plan.hpp
    DEPENDS glasslog_base glasslog_runtime glasslog_protocol glasslog_trace glasslog_rpc glasslog_metadata_driver
        glasslog_zookeeper glasslog_zookeeper_client)
