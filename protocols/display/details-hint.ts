/** The one place where a posted text shows the id of an event. */
export function formatDetailsHint(eventId: string): string {
  return `Whoever runs mindmesh finds details with \`mindmesh explain ${eventId}\`.`;
}
