# The component Development of `cmake --install`: glasslog::simulator, the libraries below it, and their headers.
include(CMakePackageConfigHelpers)
include(GNUInstallDirs)

set(exported glasslog_warnings)
set(waiting cli_sim)
while(waiting)
    list(POP_FRONT waiting library)
    if(NOT library MATCHES "^(core|sim|cli|glasslog)_" OR library IN_LIST exported)
        continue()
    endif()
    list(APPEND exported ${library})
    get_target_property(below ${library} INTERFACE_LINK_LIBRARIES)
    if(below)
        list(APPEND waiting ${below})
    endif()
endwhile()
set_target_properties(cli_sim PROPERTIES EXPORT_NAME simulator)
target_compile_features(cli_sim INTERFACE cxx_std_20)

set(package_directory ${CMAKE_INSTALL_LIBDIR}/cmake/glasslog)
install(TARGETS ${exported} EXPORT glasslog-targets
    ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/glasslog COMPONENT Development
    FILE_SET HEADERS DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/glasslog COMPONENT Development)
install(EXPORT glasslog-targets NAMESPACE glasslog:: DESTINATION ${package_directory} COMPONENT Development)
write_basic_package_version_file(glasslog-config-version.cmake COMPATIBILITY SameMinorVersion)
install(FILES cmake/glasslog-config.cmake ${PROJECT_BINARY_DIR}/glasslog-config-version.cmake
    DESTINATION ${package_directory} COMPONENT Development)
