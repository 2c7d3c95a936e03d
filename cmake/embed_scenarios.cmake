# cmake -DROOT=. "-DFILES=scenarios/lessons/acks.scenario;…" -DOUTPUT=FILE -P embed_scenarios.cmake
# Writes the definitions that cli/common/embedded_scenarios.hpp declares.
set(rows "")
foreach(path ${FILES})
    file(READ ${ROOT}/${path} text)
    string(REGEX REPLACE "^(scenarios|docs)/" "" name ${path})
    string(APPEND rows "{\"${name}\", R\"embedded(${text})embedded\"sv},\n")
endforeach()
string(SHA256 digest "${rows}")
string(SUBSTRING ${digest} 0 16 digest)
file(WRITE ${OUTPUT} "#include \"cli/common/embedded_scenarios.hpp\"
namespace glasslog::cli {
using namespace std::string_view_literals;
constexpr EmbeddedFile files[]{\n${rows}};
std::span<const EmbeddedFile> embedded_files() { return files; }
std::string_view embedded_digest() { return \"${digest}\"; }
}
")
