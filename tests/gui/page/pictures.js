// Writes docs/images/page.png, the picture of the README: ./run pictures.
"use strict";

const path = require("node:path");
const { Student, launch, linkTo, pageAddress, root, uprightPhone } = require("./browser.js");

const workshop = `stage replicas
cluster brokers 3 controllers 1
topic orders partitions 2 replicas 2
load shop produce orders rate 1/s count 6 keys ana, bia, caio
load reader consume orders group billing work 2s
`;

const wait = (seconds) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));

async function main() {
    const browser = await launch();
    const student = await Student.at(browser, pageAddress, uprightPhone);
    const shots = [];
    const shoot = async () => shots.push(await student.tab.screenshot({ encoding: "base64" }));
    await student.control("send/farm");
    await wait(8);
    await shoot();
    await student.open(linkTo("from restaurant\n"));
    await wait(4);
    await student.press("continue");
    await wait(6);
    await shoot();
    await student.open(linkTo(workshop));
    await wait(12);
    await student.reach("switch/b2");
    await shoot();
    const sheet = await browser.newPage();
    await sheet.setViewport({ width: 1200, height: 830 });
    const images = shots.map((data) => `<img src="data:image/png;base64,${data}" width=360 style="border:6px solid #222;border-radius:22px">`);
    await sheet.setContent(`<body style="display:flex;justify-content:space-evenly;margin:19px 0">${images.join("")}`);
    await sheet.screenshot({ path: path.join(root, "docs/images/page.png") });
    await browser.close();
}

main();
