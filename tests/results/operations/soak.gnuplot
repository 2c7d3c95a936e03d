# Draws soak.tsv. Run it in this folder: gnuplot soak.gnuplot
set terminal pngcairo size 1000,780 font "Inter,11"
set output "../../../docs/images/soak.png"
set datafile separator tab
set multiplot layout 3,1 title "Two hours of mixed load, with a fault every minute" font "Inter,14"
set border 3 lc rgb "#888888"
set tics nomirror
set grid ytics lc rgb "#cccccc"
set lmargin 10
set rmargin 32
set key outside right top Left reverse
set xrange [0:120]
set yrange [0:*]
set object rectangle from 60, graph 0 to 120, graph 1 behind fc rgb "#f1f4f8" fs solid noborder
array colors[4] = ["#0072b2", "#e69f00", "#009e73", "#cc79a7"]
name(n) = n == 1 ? "node 1, never restarted" : "node " . n
set ylabel "Memory, MiB"
plot for [n=1:4] "soak.tsv" using 1:3+2*n with lines lw (n == 1 ? 3 : 1) lc rgb colors[n] title name(n)
set ylabel "Descriptors"
plot for [n=1:4] "soak.tsv" using 1:4+2*n with lines lw (n == 1 ? 3 : 1) lc rgb colors[n] notitle
set ylabel "Write latency, ms"
set xlabel "Minutes"
set logscale y
set yrange [1:1000]
plot "soak.tsv" using 1:4 with lines lc rgb "#888888" title "99th percentile", \
    "" using 1:3 with lines lw 3 lc rgb "#222222" title "median"
