/**
 * The months' whole names and usual abbreviations, without accents: those of English, German and French, and those of
 * other languages that begin alike. A beginning alone is not enough, because the Finnish "marras" is November.
 */
const NAMES = [
  `jaenner jan janaayo janairu janar janeiro jannaayo jannar janner jannewaris janoary januaari januaarip januar
  januara januari januarie januario januaro january januwari janv janvaris janvier janwaliyo janyuwari`,
  `feb febbraio feber febr febraayo febreiro febrer febrero febrewaris febrier febroary februaari februaarip februar
  februara februari februarie februario februaris februaro february februwari feburuye febwaliyo fev fevereiro fevr
  fevral fevrier`,
  `maer maerz mar marc marca march marcius marco marec maret maris marisi mars marsi marsip marso mart marta marte
  martie martio marto marts martsa martxoa martzu marz marzec marzo marzu mrz`,
  `apr aprel apriili apriilip april aprila aprile aprili aprilie aprilis aprill aprilo aprily avr avrigl avril
  avrril`,
  "mai maiatza maig maijs maio may mayis mayo mayu",
  "juin jun juna june junh junho juni junie junij junijs junio junius juny",
  "juil juill juillet jul jula julaayi julai julayi julhet julho juli julie julij julijs julio juliol julius july",
  "aou aout aug auguscht august augusta augusti augusto augusts augustus augusztus",
  `sep sepitema sept septamber septambra septemba septembar septembari septembarip september septembra septembre
  septembrie septembris septembro septhemba septiembre septimber`,
  `oct october octobre octombrie octubre okt oktabr okthoba okthobha oktoba oktobar oktobari oktobarip oktober
  oktobra oktobris oktobro oktoobar oktoober oktubre oktyabr`,
  `nov novamber novambra novema novemba novembar novembari novembarip november novembra novembre novembris novembro
  novembru noviembre novimber`,
  `dec decembar decembari decembarip december decembra decembre decembrie decembris decembro dez dezamber dezember
  dezembro`,
].map((names) => names.split(/\s+/));

/** The number of a month by its name in lower case; 0 if there is none. */
export function findMonth(name: string): number {
  return NAMES.findIndex((names) => names.includes(name)) + 1;
}
