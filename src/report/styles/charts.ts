// The CSS for the charts and numeric tables of a report.

export const CHART_STYLE = `
.data{border:1px solid var(--rule);border-radius:10px;background:var(--card);max-height:none;margin:0 0 14px}
.data table{width:100%}.data tr:last-child>*{border-bottom:0}
.data th[scope=row]{font-weight:400;color:var(--ink);font-size:13.5px;position:static;white-space:nowrap}
.count{text-align:right;font-variant-numeric:tabular-nums;white-space:nowrap;min-width:0}
td.drawn,th.drawn{min-width:110px;width:22%;white-space:nowrap;font-weight:400}td.drawn{vertical-align:middle}
.strip{display:block;width:100%;height:12px;border-radius:2px}
.length{fill:var(--accent);opacity:.55}
.share.ok{fill:var(--good);opacity:.75}.share.fail{fill:var(--none);opacity:.6}.share.info{fill:var(--warn);opacity:.75}
.band{fill:var(--accent);opacity:.3}.band.near{opacity:.45}.band.far{opacity:.4}.middle{fill:var(--accent)}
.columns{columns:400px 4;column-gap:16px}.counted{break-inside:avoid}.counted th,.counted td{padding:4px 9px}
.counted td.drawn,.counted th.drawn{min-width:48px;width:26%;padding-left:0}.counted th[scope=row]{white-space:normal}
.columns+details.table{margin-top:2px}details>.columns,details>.counted{padding:6px 14px 0}
details.table.marks .data{border:0;border-top:1px solid var(--rule);border-radius:0;margin:0}details.table.marks>.counted{padding:0}
.charts{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,340px),1fr));gap:14px 28px;margin:14px 0 4px;max-width:1100px}
.chart{margin:0;min-width:0}.chart svg{width:100%;height:auto;display:block;background:var(--card);border:1px solid var(--rule);border-radius:10px}
.chart .wide{overflow-x:auto;border:1px solid var(--rule);border-radius:10px}.chart .wide svg{border:0}.over-time .wide svg{min-width:860px}
.chart text{font:11px system-ui,-apple-system,"Segoe UI","DejaVu Sans",sans-serif;fill:var(--dim)}
.chart .right{text-anchor:end}.chart .middle{text-anchor:middle;fill:var(--dim)}
.chart .grid{stroke:var(--rule);stroke-width:1}.chart .curve{fill:none;stroke:var(--accent);stroke-width:1.8;stroke-linejoin:round}
.over-time{max-width:1100px;margin:14px 0 4px}.chart .shade{fill:var(--crash)}.chart .curve.far{stroke-dasharray:5 3}
.chart .area{fill:var(--accent);opacity:.1}
figcaption{font-size:13.5px;color:var(--dim);margin-top:6px;max-width:60ch}figcaption strong{color:var(--ink);display:block;font-weight:600}
.sides{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,340px),1fr));gap:0 48px}
h1,.badge,summary,.note{overflow-wrap:anywhere}.badge{max-width:100%}
details.latency{margin-top:22px}details.latency+.tables{margin-top:8px}.latency .chart{padding:0 14px 12px}.latency svg{height:190px}
.latency circle{fill:var(--good)}.latency .fail{fill:var(--none)}.latency .info,.latency .open{fill:var(--warn)}.latency .conflict{fill:var(--bad)}
.latency a:hover circle{stroke:var(--ink);stroke-width:2}.latency .shade{opacity:.1}.latency .quantile{stroke:var(--accent);stroke-dasharray:5 3}
.latency text{paint-order:stroke;stroke:var(--card);stroke-width:3px}
.rare{color:var(--warn)}
.zoo{max-width:980px;margin-top:10px;padding:6px 10px;background:var(--card);border:1px solid var(--rule);border-radius:10px}
.bug{display:grid;grid-template-columns:minmax(0,18em) minmax(0,1fr);gap:10px;align-items:center;padding:1px 0;font-size:12px;line-height:1.25;--own:var(--good)}
.bug span{text-align:right;color:var(--dim);overflow-wrap:anywhere}.bug.worse span{color:var(--bad);font-weight:700}
.bug svg{height:18px;border:0;border-radius:0;background:none}.bug .end{overflow:visible}.bug.medium{--own:var(--pause)}.bug.hard{--own:var(--partition)}
.zoo .range{fill:var(--own);opacity:.32}.zoo .found{fill:var(--own)}.zoo .missed{fill:var(--card);stroke:var(--own);stroke-width:2}
.zoo .open{fill:none;stroke:var(--own);stroke-width:1.8}.zoo .before{fill:var(--none);opacity:.45}.zoo .before-middle{fill:var(--none)}
.key.easy{background:var(--good);border-color:var(--good)}.key.medium{background:var(--pause);border-color:var(--pause)}.key.hard{background:var(--partition);border-color:var(--partition)}
.key.before{height:3px;border:0;background:var(--none)}
@media (max-width:600px){.bug{grid-template-columns:minmax(0,10em) minmax(0,1fr);gap:6px}}
@media print{.chart .wide{overflow:visible}.chart .wide svg{min-width:0}}`;
