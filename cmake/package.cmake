# What `cmake --install` and the Debian packages (./run deb) contain: docs/how-to/install.md. The package glasslog has
# the components Server and Settings, and glasslog-gui has Window. Neither has library.cmake.
include(GNUInstallDirs)
set(package_files ${PROJECT_SOURCE_DIR}/cmake/package)
set(shared ${CMAKE_INSTALL_DATADIR}/glasslog)

install(TARGETS glasslog COMPONENT Server)
if(GLASSLOG_SERDE)
    install(TARGETS glasslog-serde COMPONENT Server)
endif()
install(DIRECTORY scenarios/lessons scenarios/exhibits DESTINATION ${shared} COMPONENT Server)
install(FILES build/wasm/bin/page.html DESTINATION ${shared} COMPONENT Server OPTIONAL)
install(FILES ${package_files}/server.properties DESTINATION ${shared} COMPONENT Server)
install(FILES ${package_files}/sysusers.conf DESTINATION lib/sysusers.d RENAME glasslog.conf COMPONENT Server)
# The patterns are what the examples leave in a source tree, such as the keys of the secure stack.
install(DIRECTORY docs/ TYPE DOC USE_SOURCE_PERMISSIONS COMPONENT Server
    REGEX "/docs/examples/.*/(secrets|\\.venv|lib|node_modules|target|__pycache__)$" EXCLUDE)
install(FILES CHANGELOG.md TYPE DOC COMPONENT Server)
install(FILES LICENSE TYPE DOC RENAME copyright COMPONENT Server)

# install_output(FILE COMPONENT PROGRAM ARGUMENT…): installs what the program prints as FILE, below the data directory.
function(install_output file component program)
    set(output ${PROJECT_BINARY_DIR}/share/${file})
    cmake_path(GET output PARENT_PATH output_folder)
    cmake_path(GET file PARENT_PATH folder)
    list(JOIN ARGN " " arguments)
    install(CODE "
        file(MAKE_DIRECTORY \"${output_folder}\")
        execute_process(COMMAND \"$<TARGET_FILE:${program}>\" ${arguments} OUTPUT_FILE \"${output}\"
            COMMAND_ERROR_IS_FATAL ANY)" COMPONENT ${component})
    install(FILES ${output} DESTINATION ${CMAKE_INSTALL_DATADIR}/${folder} COMPONENT ${component})
endfunction()

# install_completion(COMPONENT PROGRAM ARGUMENT): PROGRAM ARGUMENT SHELL prints the script for a shell.
function(install_completion component program argument)
    install_output(bash-completion/completions/${program} ${component} ${program} ${argument} bash)
    install_output(zsh/vendor-completions/_${program} ${component} ${program} ${argument} zsh)
    install_output(fish/vendor_completions.d/${program}.fish ${component} ${program} ${argument} fish)
endfunction()

install_completion(Server glasslog completion)
install(CODE "execute_process(COMMAND \"$<TARGET_FILE:glasslog>\" reference --man \"${PROJECT_BINARY_DIR}/man1\"
    COMMAND_ERROR_IS_FATAL ANY)" COMPONENT Server)
install(DIRECTORY ${PROJECT_BINARY_DIR}/man1 TYPE MAN COMPONENT Server)

# The unit names the program, so it is written when the prefix is final: `cmake --install` can change it.
install(CODE "
    get_filename_component(prefix \"\${CMAKE_INSTALL_PREFIX}\" ABSOLUTE)
    get_filename_component(program \"${CMAKE_INSTALL_BINDIR}/glasslog\" ABSOLUTE BASE_DIR \"\${prefix}\")
    configure_file(\"${package_files}/glasslog.service.in\" \"${PROJECT_BINARY_DIR}/glasslog.service\" @ONLY)
    file(INSTALL \"${PROJECT_BINARY_DIR}/glasslog.service\" DESTINATION \"\${prefix}/lib/systemd/system\")
    file(REMOVE \"${PROJECT_BINARY_DIR}/glasslog.service\")" COMPONENT Server)

# Only in the package: dpkg keeps the changes of an administrator, and `cmake --install` would overwrite them.
install(FILES ${package_files}/server.properties DESTINATION /etc/glasslog
    PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ COMPONENT Settings EXCLUDE_FROM_ALL)

# Only for `pip install`, which takes this component (pyproject.toml).
if(SKBUILD)
    install(TARGETS glasslog glasslog-serde DESTINATION glasslog_program/bin COMPONENT Wheel)
    install(FILES cli/python/glasslog_program.py DESTINATION glasslog_program RENAME __init__.py COMPONENT Wheel)
    install(FILES cli/python/pytest_glasslog.py DESTINATION . COMPONENT Wheel)
endif()

set(CPACK_COMPONENTS_ALL Server Settings)
if(GLASSLOG_GUI)
    list(APPEND CPACK_COMPONENTS_ALL Window)
    install(TARGETS glasslog-gui COMPONENT Window)
    install_completion(Window glasslog-gui --completion)
    install_output(man/man1/glasslog-gui.1 Window glasslog-gui --man)
    install(FILES gui/window/desktop/glasslog.desktop DESTINATION ${CMAKE_INSTALL_DATADIR}/applications COMPONENT Window)
    install(FILES gui/window/desktop/glasslog.svg DESTINATION ${CMAKE_INSTALL_DATADIR}/icons/hicolor/scalable/apps
        COMPONENT Window)
    install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/glasslog-gui RENAME copyright COMPONENT Window)
endif()

set(CPACK_GENERATOR DEB)
set(CPACK_SET_DESTDIR ON)
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
# For dpkg, only a version with "~" comes before the release that it names.
string(REPLACE - ~ CPACK_DEBIAN_PACKAGE_VERSION ${GLASSLOG_VERSION})
set(CPACK_PACKAGE_CONTACT "The Glasslog developers")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Kafka-compatible broker, simulator and classroom")
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)

set(CPACK_COMPONENT_SERVER_GROUP node)
set(CPACK_COMPONENT_SETTINGS_GROUP node)
set(CPACK_DEBIAN_NODE_PACKAGE_NAME glasslog)
set(CPACK_DEBIAN_NODE_PACKAGE_SECTION net)
set(CPACK_DEBIAN_NODE_DESCRIPTION "A distributed log that Kafka clients can use, with its commands and a systemd
service, and a deterministic simulator that runs the same code with faults.")
set(CPACK_DEBIAN_NODE_PACKAGE_DEPENDS "systemd-standalone-sysusers | systemd-sysusers")
set(CPACK_DEBIAN_NODE_PACKAGE_RECOMMENDS openssl)
set(CPACK_DEBIAN_NODE_PACKAGE_SUGGESTS "glasslog-gui, kcat, g++")
set(CPACK_DEBIAN_NODE_PACKAGE_CONTROL_EXTRA
    ${package_files}/conffiles ${package_files}/postinst ${package_files}/prerm ${package_files}/postrm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_WINDOW_PACKAGE_NAME glasslog-gui)
set(CPACK_DEBIAN_WINDOW_PACKAGE_SECTION education)
set(CPACK_DEBIAN_WINDOW_DESCRIPTION "The window: a course in English and Portuguese, a workshop to build
simulated clusters in, and the same picture of real ones.")
set(CPACK_DEBIAN_WINDOW_PACKAGE_DEPENDS "glasslog (= ${CPACK_DEBIAN_PACKAGE_VERSION}), fonts-inter, fonts-dejavu-core, qt6-translations-l10n")
set(CPACK_DEBIAN_WINDOW_PACKAGE_SUGGESTS "ffmpeg, libreoffice-impress")
include(CPack)
