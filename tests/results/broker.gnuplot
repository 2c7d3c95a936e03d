# Draws broker.tsv. Run it in this folder: gnuplot broker.gnuplot
set terminal pngcairo size 900,600 font "Inter,11"
set output "../../docs/images/speed.png"
set datafile separator tab
set datafile columnheaders
set title "CPU time of a record, relative to a warm Apache Kafka (shorter is better)" font "Inter,13"
set border 1 lc rgb "#888888"
set xtics 0.5 nomirror textcolor rgb "#222222"
set ytics scale 0 textcolor rgb "#222222"
set xrange [0:*]
set yrange [*:*] reverse noextend
set offsets 0, 0.1, 0.5, 0.5
set key bottom right Left reverse samplen 2
set style fill solid noborder
set style textbox opaque noborder margins 0.5,0.5
set arrow from 1, graph 0 to 1, graph 1 nohead dashtype 2 lc rgb "#444444"
set label "Kafka" at 1.02, graph 0.5
plot "broker.tsv" using ($4/2):0:($4/2):(0.34):ytic(1) with boxxyerror lc rgb "#8fb8e0" title "Glasslog", \
    "" using ($6/$3/2):0:($6/$3/2):(0.12) with boxxyerror lc rgb "#1f4e79" title "the floor", \
    "" using 4:0:(sprintf("%.2f", $4)) with labels boxed left offset 0.4,0 notitle
