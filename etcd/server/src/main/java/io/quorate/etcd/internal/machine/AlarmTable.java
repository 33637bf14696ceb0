package io.quorate.etcd.internal.machine;

import io.quorate.etcd.api.AlarmMember;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmResponse;
import io.quorate.etcd.api.AlarmType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The active alarms of the cluster. An alarm stays active until an operator disarms it. */
public final class AlarmTable {
  private final Set<AlarmMember> raised = new LinkedHashSet<>();

  AlarmTable() {}

  /** Returns the active alarms of a type, or all of them for {@link AlarmType#NONE}. */
  public List<AlarmMember> all(AlarmType type) {
    return raised.stream()
        .filter(each -> type == AlarmType.NONE || each.getAlarm() == type)
        .toList();
  }

  /** Returns whether any member has raised an alarm of this type. */
  public boolean isRaised(AlarmType type) {
    return raised.stream().anyMatch(each -> each.getAlarm() == type);
  }

  /** Applies a request. As in etcd, the response lists the affected alarms and has no header. */
  AlarmResponse handle(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    AlarmResponse.Builder response = AlarmResponse.newBuilder();
    switch (request.getAction()) {
      case GET -> response.addAllAlarms(all(request.getAlarm()));
      case ACTIVATE -> {
        raised.add(alarm);
        response.addAlarms(alarm);
      }
      case DEACTIVATE -> {
        if (raised.remove(alarm)) {
          response.addAlarms(alarm);
        }
      }
      case UNRECOGNIZED -> {}
    }
    return response.build();
  }

  void replace(List<AlarmMember> all) {
    raised.clear();
    raised.addAll(all);
  }
}
