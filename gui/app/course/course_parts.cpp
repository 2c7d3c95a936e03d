// The names and the pictures of the parts of the course.

#include "gui/app/course/course.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/surface.hpp"

namespace glasslog::gui {
namespace {

constexpr Size sample_tile{26, 22};
constexpr double sample_pitch = 30;

// Draws a tile for each character: a capital is a key, and 'x' is a lost record. `at` is the upper
// left corner of the first.
void draw_sample_log(Scene& scene,
                     Point at,
                     std::string_view keys,
                     TileStyle style = TileStyle::solid) {
    for (const char key : keys) {
        const Box box{at.x, at.y, sample_tile.width, sample_tile.height};
        at.x += sample_pitch;
        if (key == 'x') {
            scene.rectangle(box,
                            {Color::harm, 1.3, Dash::dashed, Fill::solid, Color::harm_pale, 7});
            draw_icon(scene, Icon::cross, box.center(), Color::harm, 14);
            continue;
        }
        const Letters letters = draw_tile(scene, box, Color(int(Color::key_0) + key - 'A'), style);
        scene.text(box, std::string(1, key), letters);
    }
}

void draw_sample_wire(Scene& scene, Point from, Point to, Color color = Color::wire) {
    draw_wire(scene, Curve::across(from, to), Look::stroke(color, 2));
}

// Draws three nodes in a triangle, of which the upper one leads.
void draw_sample_quorum(Scene& scene, Icon icon, double x) {
    const Point nodes[] = {{x, 38}, {x - 40, 84}, {x + 40, 84}};
    for (std::size_t i = 0; i < 3; ++i)
        scene.line(nodes[i], nodes[(i + 1) % 3], Look::stroke(Color::wire, 2));
    for (const Point node : nodes)
        draw_badge(scene, icon, node, 17);
    draw_icon(scene, Icon::crown, {x, 13}, Color::gold, 20);
}

void draw_part_basics(Scene& scene, const Translator& /*tr*/) {
    draw_badge(scene, Icon::barn, {30, 56}, 17);
    draw_badge(scene, Icon::chef, {186, 56}, 17);
    for (int i = 0; i < 3; ++i)
        draw_icon(scene, Icon::tomato, {74.0 + i * 34, 57}, Color::tomato, 27);
}

void draw_part_partitions(Scene& scene, const Translator& /*tr*/) {
    draw_sample_log(scene, {20, 13}, "BBBB");
    draw_sample_log(scene, {20, 44}, "AAAAAA");
    draw_sample_log(scene, {20, 75}, "CCC");
}

void draw_part_groups(Scene& scene, const Translator& /*tr*/) {
    const std::string_view logs[] = {"BBB", "AAA", "CCC"};
    for (int i = 0; i < 3; ++i) {
        draw_sample_log(scene, {16, 13.0 + i * 31}, logs[i]);
        draw_sample_wire(scene, {108, 24.0 + i * 31}, {162, i < 2 ? 32.0 : 82.0});
    }
    draw_badge(scene, Icon::reader, {182, 32}, 17);
    draw_badge(scene, Icon::reader, {182, 82}, 17);
}

void draw_part_crashes(Scene& scene, const Translator& tr) {
    draw_sample_log(scene, {20, 32}, "ABCAxx");
    scene.rectangle({20, 65, 116, 3}, Look::solid(Color::text, 1.5));
    draw_text(scene, {78, 84}, tr("on disk"), type::label.centred());
}

void draw_part_replication(Scene& scene, const Translator& /*tr*/) {
    draw_icon(scene, Icon::crown, {26, 24});
    draw_sample_log(scene, {48, 13}, "ABCAE");
    draw_sample_log(scene, {48, 44}, "ABCA", TileStyle::outlined);
    draw_sample_log(scene, {48, 75}, "ABC", TileStyle::outlined);
}

void draw_part_splits(Scene& scene, const Translator& /*tr*/) {
    draw_icon(scene, Icon::crown, {26, 24});
    draw_sample_log(scene, {48, 13}, "ABCxx");
    scene.line({48, 56}, {196, 56}, Look::stroke(Color::harm, 1.5, Dash::dashed));
    draw_icon(scene, Icon::scissors, {26, 56}, Color::harm, 20);
    draw_icon(scene, Icon::crown, {26, 87});
    draw_sample_log(scene, {48, 76}, "ABCE");
}

void draw_part_controllers(Scene& scene, const Translator& /*tr*/) {
    draw_sample_quorum(scene, Icon::controller, 108);
}

void draw_part_operations(Scene& scene, const Translator& /*tr*/) {
    for (int i = 0; i < 4; ++i) {
        const Box box{16.0 + i * 48, 26, 40, 60};
        const bool is_new = i == 3;
        scene.rectangle(box,
                        is_new ? Look{Color::accent, 1.3, Dash::dashed, Fill::none, Color::none, 9}
                               : Look::framed(Color::edge, 1, Color::card, 9));
        draw_icon(scene,
                  is_new ? Icon::plus : Icon::server,
                  box.center() - Point(0, is_new ? 0 : 10),
                  is_new ? Color::accent : Color::text,
                  21);
        if (!is_new)
            scene.rectangle({box.x + 8, 68, 24, 9}, Look::solid(Color(int(Color::key_0) + i), 3));
    }
}

void draw_part_transactions(Scene& scene, const Translator& /*tr*/) {
    draw_sample_log(scene, {24, 26}, "BB", TileStyle::outlined);
    draw_sample_log(scene, {24, 62}, "CC", TileStyle::outlined);
    scene.rectangle({87, 16, 78, 80}, Look::framed(Color::good, 2, Color::card, 12));
    draw_sample_log(scene, {98, 26}, "AA");
    draw_sample_log(scene, {98, 62}, "AA");
    scene.ellipse(Box::around({184, 56}, {24, 24}), Look::solid(Color::good));
    draw_icon(scene, Icon::check, {184, 56}, Color::on_accent, 17);
}

void draw_part_ecosystem(Scene& scene, const Translator& /*tr*/) {
    draw_badge(scene, Icon::database, {28, 56}, 17);
    draw_sample_log(scene, {56, 45}, "AB");
    const Icon readers[] = {Icon::search, Icon::code, Icon::database};
    for (int i = 0; i < 3; ++i) {
        draw_sample_wire(scene, {118, 56}, {168, 22.0 + i * 34});
        draw_badge(scene, readers[i], {186, 22.0 + i * 34}, 15);
    }
}

void draw_part_zookeeper(Scene& scene, const Translator& /*tr*/) {
    const char* const znodes[] = {"controller", "brokers", "locks"};
    for (int i = 0; i < 3; ++i) {
        const double y = 25.0 + i * 31;
        scene.curve(Curve::across({46, 56}, {88, y}), Look::stroke(Color::wire, 2));
        const Box box{88, y - 12, 104, 24};
        scene.rectangle(box, Look::framed(Color::edge, 1, Color::card, 7));
        draw_text(scene, {box.x + 9, y}, std::string("/") + znodes[i], type::label.in(Color::text));
    }
    draw_badge(scene, Icon::controller, {36, 56}, 17);
}

void draw_part_security(Scene& scene, const Translator& /*tr*/) {
    draw_badge(scene, Icon::shop, {30, 56}, 17);
    draw_sample_wire(scene, {50, 56}, {166, 56}, Color::good);
    scene.rectangle(Box::around({104, 56}, {44, 44}),
                    Look::framed(Color::good, 2, Color::card, 12));
    draw_icon(scene, Icon::lock, {104, 56}, Color::good);
    draw_badge(scene, Icon::server, {186, 56}, 17);
}

void draw_part_queues(Scene& scene, const Translator& /*tr*/) {
    draw_sample_log(scene, {14, 45}, "DE");
    const std::string_view taken[] = {"A", "B", "C"};
    for (int i = 0; i < 3; ++i) {
        const double y = 22.0 + i * 34;
        draw_sample_wire(scene, {76, 56}, {130, y});
        draw_sample_log(scene, {134, y - 11}, taken[i]);
        draw_badge(scene, Icon::reader, {184, y}, 15);
    }
}

void draw_part_exercises(Scene& scene, const Translator& /*tr*/) {
    draw_sample_log(scene, {20, 24}, "ABxx");
    draw_icon(scene, Icon::question, {170, 35}, Color::accent);
    draw_sample_log(scene, {20, 64}, "ABCD");
    scene.ellipse(Box::around({170, 75}, {22, 22}), Look::solid(Color::good));
    draw_icon(scene, Icon::check, {170, 75}, Color::on_accent, 16);
}

constexpr CoursePart all_course_parts[] = {
    {tr_later("The first hour"), tr_later("Kafka from scratch"), draw_part_basics},
    {tr_later("Offsets and keys"), tr_later("Commits, retention"), draw_part_partitions},
    {tr_later("Consumer groups"), tr_later("Crashes, rebalances"), draw_part_groups},
    {tr_later("Crashes and disks"), tr_later("What survives a crash"), draw_part_crashes},
    {tr_later("Replication"), tr_later("Leaders, followers, acks"), draw_part_replication},
    {tr_later("Broken networks"), tr_later("Cuts, unclean elections"), draw_part_splits},
    {tr_later("The controllers"), tr_later("KRaft, votes, majorities"), draw_part_controllers},
    {tr_later("Running a cluster"), tr_later("Restarts, a new broker"), draw_part_operations},
    {tr_later("Exactly once"), tr_later("Idempotence, transactions"), draw_part_transactions},
    {tr_later("Around Kafka"), tr_later("Connect, Flink, schemas"), draw_part_ecosystem},
    {"ZooKeeper", tr_later("Znodes, sessions, locks"), draw_part_zookeeper},
    {tr_later("Security"), tr_later("TLS, logins, ACLs"), draw_part_security},
    {tr_later("Queues and tiers"), tr_later("Share groups, the store"), draw_part_queues},
    {tr_later("Exercises"), tr_later("Find the setting that helps"), draw_part_exercises},
};

}  // namespace

std::span<const CoursePart> course_parts() {
    return all_course_parts;
}

const CoursePart* course_part(int number) {
    return number < 1 || number > std::ssize(all_course_parts) ? nullptr
                                                               : &all_course_parts[number - 1];
}

}  // namespace glasslog::gui
