package dev.banyan.overlay.bulk;

/** The collaborators that the links, effects and chunk sources of one transfer share. */
record TransferParts(
        TransferRunner.Wiring wiring,
        CoreDriver driver,
        TransferFile file,
        DiskQueue disk,
        Pages pages,
        TransferMeter meter) {}
