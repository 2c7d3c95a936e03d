// Writes docs/images/page.png, the picture of the README: ./run pictures.
"use strict";

const path = require("node:path");
const { Student, launch, linkTo, root } = require("./browser.js");

async function main() {
    const browser = await launch();
    const student = await Student.at(browser, linkTo("from leader-crash\n"));
    const shots = [];
    const shoot = async () => shots.push(await student.tab.screenshot({ encoding: "base64" }));
    await student.tap("main");
    await student.rest();
    await student.tap("choice:1");
    await shoot();
    await student.tap("lessons");
    await student.tap("open:sandbox");
    await student.rest();
    await student.slide(0.4);
    await student.tap(await student.keyOf("broker b3"));
    await shoot();
    await student.tap("crash b3");
    await student.tap("finish");
    await student.rest();
    await student.tap("tab:details");
    await shoot();
    const sheet = await browser.newPage();
    await sheet.setViewport({ width: 1200, height: 790 });
    const images = shots.map((data) => `<img src="data:image/png;base64,${data}" width=360 style="border:6px solid #222;border-radius:22px">`);
    await sheet.setContent(`<body style="display:flex;justify-content:space-evenly;margin:19px 0">${images.join("")}`);
    await sheet.screenshot({ path: path.join(root, "docs/images/page.png") });
    await browser.close();
}

main();
