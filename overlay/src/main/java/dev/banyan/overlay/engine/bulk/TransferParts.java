package dev.banyan.overlay.engine.bulk;

/** The collaborators that are shared by the classes that run one transfer on one node. */
record TransferParts(
        TransferRunner.Wiring wiring,
        CoreDriver driver,
        TransferFile file,
        DiskQueue disk,
        Pages pages,
        ChunkMemory memory,
        TransferMeter meter) {}
