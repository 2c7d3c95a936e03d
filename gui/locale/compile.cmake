# Turns gettext files into the definition of gui::catalogs() (gui/model/text/language.hpp):
#     cmake -DFOLDER=gui/locale -DOUTPUT=catalogs.cpp -P compile.cmake
# It is a CMake script so that a build needs neither gettext nor Python. A string of a .po file is a C literal, and
# the rule for plurals is a C expression, so both are copied as they are.
cmake_minimum_required(VERSION 3.25)

# Adds the entry that was just read to `rows`, unless it is fuzzy or incomplete.
function(append_entry)
    if(is_fuzzy OR "${msgid}" STREQUAL "")
        return()
    endif()
    if(DEFINED msgctxt)
        string(PREPEND msgid "${msgctxt}\\004")
    endif()
    if(NOT DEFINED msgid_plural AND NOT "${msgstr}" STREQUAL "")
        string(APPEND rows "    {\"${msgid}\", \"${msgstr}\"},\n")
    endif()
    foreach(form ${forms})
        if("${msgstr${form}}" STREQUAL "")
            return()
        endif()
        string(APPEND rows "    {\"${msgid}\", \"${msgstr${form}}\", ${form}},\n"
                           "    {\"${msgid_plural}\", \"${msgstr${form}}\", ${form}},\n")
    endforeach()
    set(rows "${rows}" PARENT_SCOPE)
endfunction()

# Sets `rows` to the initializers of the file's translations, and `rule` to its expression for plurals.
function(read_catalog path)
    file(READ ${path} content)
    # These characters have a meaning in CMake's lists, so they become the octal escapes of C.
    string(REGEX REPLACE "\nmsgstr\\[([0-9])\\]" "\nmsgstr\\1" content "${content}")
    string(REPLACE ";" "\\073" content "${content}")
    string(REPLACE "[" "\\133" content "${content}")
    string(REPLACE "]" "\\135" content "${content}")
    # An empty line need not separate entries, so the next entry ends the previous one. "#" ends the last.
    string(REGEX MATCHALL "[^\r\n]*[^\r\n\t \\]" lines "${content}\n#")
    set(rows "")
    foreach(line IN LISTS lines)
        if(keyword MATCHES "^msgstr" AND line MATCHES "^(#|msgid|msgctxt)")
            if("${msgid}" STREQUAL "")
                set(header "${msgstr}")
            endif()
            append_entry()
            foreach(variable keyword is_fuzzy msgctxt msgid_plural forms)
                unset(${variable})
            endforeach()
        endif()
        if(line MATCHES "^#,.*fuzzy")
            set(is_fuzzy TRUE)
        elseif(line MATCHES "^#~")
            unset(is_fuzzy)  # The flag belonged to this obsolete entry.
        elseif(line MATCHES "^(msgctxt|msgid|msgid_plural|msgstr([0-9]?))[ \t]+\"(.*)\"$")
            set(keyword ${CMAKE_MATCH_1})
            list(APPEND forms ${CMAKE_MATCH_2})
            set(${keyword} "${CMAKE_MATCH_3}")
        elseif(keyword AND line MATCHES "^[ \t]*\"(.*)\"$")
            string(APPEND ${keyword} "${CMAKE_MATCH_1}")
        elseif(NOT line MATCHES "^#")
            message(FATAL_ERROR "${path}: cannot read this line; check the file with msgfmt --check\n${line}")
        endif()
    endforeach()
    if(NOT header MATCHES "Plural-Forms:.*plural *=([n0-9 ()%!=<>&|?:]+)")
        message(FATAL_ERROR "${path}: the header has no Plural-Forms")
    endif()
    set(rule "${CMAKE_MATCH_1}" PARENT_SCOPE)
    set(rows "${rows}" PARENT_SCOPE)
endfunction()

file(GLOB paths ${FOLDER}/*.po)
foreach(path ${paths})
    cmake_path(GET path STEM code)
    read_catalog(${path})
    if(rows STREQUAL "")
        continue()
    endif()
    string(MAKE_C_IDENTIFIER texts_${code} table)
    string(APPEND tables "static constexpr Translation ${table}[]{\n${rows}};\n\n")
    string(APPEND catalogs
        "    {{\"${code}\"}, ${table}, []([[maybe_unused]] std::uint64_t n) { return int(${rule}); }},\n")
endforeach()

file(WRITE ${OUTPUT} "// Generated from the .po files of gui/locale by compile.cmake.

#include \"gui/model/text/language.hpp\"

namespace glasslog::gui {

${tables}static constexpr Catalog all_catalogs[]{
${catalogs}};

std::span<const Catalog> catalogs() {
    return all_catalogs;
}

}  // namespace glasslog::gui
")
