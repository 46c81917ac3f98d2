package format

// FailedSuffix follows the manager's name in a recording whose operations do not show why it has failed, and
// precedes the cause. The name is free text, so the readers of all releases accept such a file.
const FailedSuffix = ", which failed: "
