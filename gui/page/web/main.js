// Starts the page.

import { Player } from "./debug/player.js";
import { Workers } from "./debug/workers.js";
import { showFailure } from "./dialogs.js";
import { language } from "./dom.js";
import { expand } from "./library.js";
import { compile } from "./module.js";
import { loadFonts } from "./painter.js";
import { Site } from "./site.js";

const byId = (id) => document.getElementById(id);

async function start() {
    const module = compile({
        unpacker: byId("unpack").textContent,
        packed: byId("module").textContent,
        size: Number(byId("module").dataset.bytes),
    });
    byId("module").remove();
    const workers = new Workers(module);
    const fonts = loadFonts();
    const player = await Player.of(await module, workers, expand);
    language.portuguese = player.portuguese;
    await fonts;
    await new Site(await module, player, workers).start();
    byId("starting").remove();
}

start().catch(showFailure);
