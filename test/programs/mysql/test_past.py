import json
import unittest
from unittest import mock

from cdk8s_patterns.mysql.member import scheduled_events as events
from cdk8s_patterns.mysql.past.past import restore_events


def event(name, status, altered=7):
    return {'db': 'shop', 'name': name, 'altered': altered, 'status': status, 'definer': 'shop@%',
            'charset': 'latin1', 'collation': 'latin1_bin'}


class EventsOfACopy(unittest.TestCase):
    def test_each_gets_the_status_that_was_recorded_for_its_version(self):
        answers = {
            events.EXISTS: 1,
            events.RECORDS: [event('on', 'ENABLED'), event('off', 'DISABLED'), event('changed', 'ENABLED', 6)],
            events.EVENTS: [event(name, events.INHERITED) for name in ('on', 'off', 'changed', 'new')],
        }
        session = mock.Mock(**{'line.side_effect': lambda text, _: json.dumps(answers.get(text, 1))})

        restore_events(session)

        altered = [call.args[0].split(';')[1] for call in session.line.call_args_list if call.args[0] not in answers]
        self.assertEqual([" alter definer = 'shop'@'%' event `shop`.`on` enable",
                          " alter definer = 'shop'@'%' event `shop`.`off` disable"], altered)
