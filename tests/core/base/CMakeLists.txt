glasslog_test(base_test LABEL fast SOURCES base_test.cpp DEPENDS core_base)
glasslog_test(text_test LABEL fast SOURCES encoding/form_encoding_test.cpp security/secret_test.cpp
    security/sha2_test.cpp text/ip_address_test.cpp text/json_test.cpp text/parse_test.cpp
    DEPENDS core_base)
# What builds without OpenSSL use instead.
glasslog_test(sha2_without_openssl_test LABEL fast
    SOURCES security/sha2_test.cpp ${PROJECT_SOURCE_DIR}/core/base/security/sha2_without_openssl.cpp DEPENDS core_base)
