package dev.banyan.overlay.files.fetch.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import java.util.List;
import org.junit.jupiter.api.Test;

class BundleJobTest {
    private static final long TIMEOUT = BundleJob.TIMEOUT.toNanos();

    private final BundleJob job = new BundleJob(List.of(new Bundle.Part("a", 1), new Bundle.Part("b", 1)), 0);

    @Test
    void aPartIsDownloadedOnceAndOnlyUnderTheLease() {
        assertThat(job.tryBeginDownload("a")).isFalse();
        job.onLeaseGranted(1, 0);
        assertThat(job.tryBeginDownload("a")).isTrue();
        assertThat(job.tryBeginDownload("a")).isFalse();
        assertThat(job.onPartNeeded("a")).isTrue();
        job.onPartFinished("a", true, 0);
        assertThat(job.tryBeginDownload("a")).isFalse();
        assertThat(job.onPartNeeded("a")).isFalse();
        assertThat(job.isOver()).isFalse();
    }

    @Test
    void aFailedDownloadEndsTheLeaseAfterTheRunningOnes() {
        job.onLeaseGranted(1, 0);
        job.tryBeginDownload("a");
        job.tryBeginDownload("b");
        job.onPartFinished("a", false, 0);
        assertThat(job.isOver()).isFalse();
        job.onPartFinished("b", true, 0);
        assertThat(job.isOver()).isTrue();
        assertThat(job.isComplete()).isFalse();
    }

    @Test
    void anIdleLeaseExpires() {
        long idle = BundleJob.LEASE_IDLE_MAX.toNanos();
        job.onLeaseGranted(1, 0);
        job.tryBeginDownload("a");
        job.onPartFinished("a", true, idle / 2);
        job.tick(idle);
        assertThat(job.isOver()).isFalse();
        job.tick(idle / 2 + idle);
        assertThat(job.phase()).isEqualTo(BundleJob.Phase.ENDED);
    }

    @Test
    void aSlowRegistryEndsTheLeaseAfterTheRunningDownloads() {
        long longest = BundleJob.LEASE_MAX.toNanos();
        job.onLeaseGranted(1, 0);
        job.tryBeginDownload("a");
        job.tick(longest - 1);
        assertThat(job.phase()).isEqualTo(BundleJob.Phase.LEASED);
        job.tick(longest);
        assertThat(job.tryBeginDownload("b")).isFalse();
        assertThat(job.isOver()).isFalse();
        job.onPartFinished("a", true, longest);
        assertThat(job.isOver()).isTrue();
    }

    @Test
    void anOrdinaryRequestForAPartEndsTheLease() {
        job.onLeaseGranted(1, 0);
        assertThat(job.onPartNeeded("a")).isFalse();
        assertThat(job.isOver()).isTrue();
    }

    @Test
    void clientsStopWaitingForAPausedSender() {
        assertThat(job.onBundleAvailable(1)).isTrue();
        job.tick(TIMEOUT);
        assertThat(job.onPartNeeded("a")).isTrue();
        job.tick(TIMEOUT + 1);
        assertThat(job.onPartNeeded("a")).isFalse();
        assertThat(job.phase()).isEqualTo(BundleJob.Phase.TIMED_OUT);
    }

    @Test
    void aDamagedPartDoesNotEndTheTransferOfTheOthers() {
        job.onBundleAvailable(0);
        job.onPartFinished("a", false, 0);
        assertThat(job.onPartNeeded("b")).isTrue();
    }

    @Test
    void aLateLeaseIsNotUsed() {
        job.tick(TIMEOUT);
        job.onLeaseGranted(7, TIMEOUT);
        assertThat(job.tryBeginDownload("a")).isFalse();
        assertThat(job.leaseEpoch()).isEqualTo(7);
    }
}
