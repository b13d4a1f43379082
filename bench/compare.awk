# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Prints a Markdown table that compares Mortise with a peer, one row for each load.
# Input: lines of SIDE <tab> LOAD <tab> key=value ..., where SIDE is "mortise" or "peer". The nth lines of the two sides are a pair of runs.
# Variables: peer (its name), and columns (KEY:TITLE:KIND, separated by "|"). KIND is "more" or "less" for the direction that is better,
# "plain" for a figure without a ratio, of which less is better, or "own" for one that only Mortise has. A peer's figure is bold if it is the better one.
BEGIN { FS = "\t" }

{
    if (!($2 in seen)) {
        seen[$2]
        loads[++load_count] = $2
    }
    run = ++runs[$1, $2]
    count = split($3, fields, " ")
    for (i = 1; i <= count; i++) {
        split(fields[i], pair, "=")
        figures[$1, $2, pair[1], run] = pair[2]
    }
}

# Sorts values[1..count] and returns their median.
function median(values, count,    i, j, moved) {
    for (i = 2; i <= count; i++) {
        moved = values[i]
        for (j = i - 1; j > 0 && values[j] > moved; j--) values[j + 1] = values[j]
        values[j + 1] = moved
    }
    return (values[int((count + 1) / 2)] + values[int(count / 2) + 1]) / 2
}

# Rounds to three significant digits, and groups the thousands.
function rounded(number,    text, groups) {
    if (number == 0) return 0
    if (number < 999.5) return sprintf(number < 0.9995 ? "%.3f" : number < 9.995 ? "%.2f" : number < 99.95 ? "%.1f" : "%.0f", number)
    for (text = sprintf("%.0f", sprintf("%.2e", number)); length(text) > 3; text = substr(text, 1, length(text) - 3)) {
        groups = " " substr(text, length(text) - 2) groups
    }
    return text groups
}

function short(ratio) { return sprintf(ratio < 9.995 ? "%.2f" : "%.0f", ratio) }

function cells(load, key, kind,    count, run, ours, theirs, ratios, our, their, ratio, text) {
    count = runs["mortise", load]
    if (count != runs["peer", load]) fail("the sides of '" load "' have different numbers of runs")
    if (!(("mortise", load, key, 1) in figures)) return kind == "plain" ? " | |" : " | | |"
    for (run = 1; run <= count; run++) {
        ours[run] = figures["mortise", load, key, run] + 0
        theirs[run] = figures["peer", load, key, run] + 0
        if (kind == "plain" || kind == "own") continue
        if (ours[run] <= 0 || theirs[run] <= 0) fail("run " run " of '" load "' has no figure for " key)
        ratios[run] = ours[run] / theirs[run]
    }
    our = median(ours, count)
    if (kind == "own") return " " rounded(our) " |"
    their = median(theirs, count)
    if (kind != "plain") ratio = median(ratios, count)
    text = rounded(their)
    if (kind == "plain" ? their < our : kind == "more" ? ratio < 1 : ratio > 1) text = "**" text "**"
    text = " " rounded(our) " | " text " |"
    return kind == "plain" ? text : text " " short(ratio) " (" short(ratios[1]) "–" short(ratios[count]) ") |"
}

function fail(message) {
    print "Cannot print the table: " message > "/dev/stderr"
    exit 1
}

END {
    column_count = split(columns, specs, "|")
    head = "| |"
    rule = "| --- |"
    for (c = 1; c <= column_count; c++) {
        split(specs[c], spec, ":")
        keys[c] = spec[1]
        kinds[c] = spec[3]
        head = head " " spec[2] " |" (kinds[c] == "own" ? "" : " " peer " |" (kinds[c] == "plain" ? "" : " ratio |"))
        rule = rule " ---: |" (kinds[c] == "own" ? "" : " ---: |" (kinds[c] == "plain" ? "" : " ---: |"))
    }
    print head
    print rule
    for (l = 1; l <= load_count; l++) {
        row = "| " loads[l] " |"
        for (c = 1; c <= column_count; c++) row = row cells(loads[l], keys[c], kinds[c])
        print row
    }
}
