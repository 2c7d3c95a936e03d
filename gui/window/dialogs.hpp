#pragma once

// The commands that need an answer of the user, or a file. None of them blocks: each opens its
// dialog and returns.

#include <QDialogButtonBox>

#include <functional>

class QDialog;

namespace glasslog::gui {

class MainWindow;

// A dialog with these widgets above its buttons.
QDialog* dialog_of(MainWindow& window,
                   std::initializer_list<QWidget*> widgets,
                   QDialogButtonBox::StandardButtons buttons);

// Opens the dialog. `accepted` runs after it has closed, and is followed by a refresh.
void open_dialog(MainWindow& window,
                 QDialog* dialog,
                 const QString& title,
                 std::function<void()> accepted);

void show_keys(MainWindow& window);
void open_next_lesson(MainWindow& window);
void open_twin(MainWindow& window);
void open_pasted(MainWindow& window);

// Calls `then` at once if all branches are saved, or else when the user agrees to discard them.
void ask_to_discard(MainWindow& window, std::function<void()> then);

void ask_for_input(MainWindow& window);
void ask_for_other_run(MainWindow& window);
void ask_for_seed(MainWindow& window);
void ask_for_address(MainWindow& window);
void ask_where_to_save(MainWindow& window);
void ask_what_to_export(MainWindow& window);

void ask_for_place(MainWindow& window);
void ask_for_votes(MainWindow& window);
void ask_for_setting(MainWindow& window);
void ask_for_step(MainWindow& window);
void ask_for_branch_name(MainWindow& window);

}  // namespace glasslog::gui
